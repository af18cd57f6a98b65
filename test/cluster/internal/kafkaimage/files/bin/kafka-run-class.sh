#!/bin/sh
# kafka-run-class.sh CLASS [ARGUMENT]...: runs a class of Kafka's jars in place of this shell, so that signals reach it.
#
# KAFKA_HEAP_OPTS, KAFKA_JVM_PERFORMANCE_OPTS, KAFKA_OPTS  options of the JVM
# KAFKA_LOG4J_OPTS                                         where the configuration of log4j is
# KAFKA_JMX_OPTS                                           options of the JVM's own JMX agent; by default on, without TLS and passwords
# JMX_PORT                                                 opens that agent to other hosts
# CLASSPATH                                                more jars

home=/opt/kafka

if [ $# -eq 0 ]; then
  echo "usage: kafka-run-class.sh CLASS [ARGUMENT]..." >&2
  exit 1
fi

# CLASSPATH comes first, as in Kafka's own script. The archive of classes then no longer fits.
class_path=${CLASSPATH:-}
for jar in "$home"/libs/*.jar; do
  case $jar in
    */connect-file*.jar) ;; # these connectors read and write any file, so a worker has to ask for them
    *) class_path=$class_path${class_path:+:}$jar ;;
  esac
done

jmx=-Dcom.sun.management.jmxremote
KAFKA_JMX_OPTS=${KAFKA_JMX_OPTS:-$jmx=true $jmx.authenticate=false $jmx.ssl=false}
if [ -n "${JMX_PORT:-}" ]; then
  # One port for both of the agent's connections, or the second one would be a random port.
  KAFKA_JMX_OPTS="$KAFKA_JMX_OPTS $jmx.port=$JMX_PORT $jmx.rmi.port=$JMX_PORT"
fi

heap=${KAFKA_HEAP_OPTS:--Xmx256M}
performance=${KAFKA_JVM_PERFORMANCE_OPTS:--XX:+UseG1GC -XX:MaxGCPauseMillis=20 -Djava.awt.headless=true}
log=${KAFKA_LOG4J_OPTS:--Dlog4j2.configurationFile=$home/config/tools-log4j2.yaml}

# Loaded and checked beforehand, classes cost half the processor time of a start. Java ignores an archive that does not fit.
archive=
case " $heap $performance ${KAFKA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} " in
  *-XX:SharedArchiveFile=* | *-XX:ArchiveClassesAtExit=*) ;;
  *) [ -f "$home/kafka.jsa" ] && [ -z "${CLASSPATH:-}" ] && archive=-XX:SharedArchiveFile=$home/kafka.jsa ;;
esac

# Unquoted on purpose: each variable holds several options.
# shellcheck disable=SC2086
exec "${JAVA_HOME:-/opt/java/openjdk}/bin/java" $archive $heap $performance $KAFKA_JMX_OPTS $log \
  -cp "$class_path" ${KAFKA_OPTS:-} "$@"
