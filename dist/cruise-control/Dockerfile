# Cruise Control and its metrics reporter, assembled from the project's published jars. See docs/cruise-control.md.

# The jars are the same for all platforms, so this stage runs once, and without emulation.
FROM --platform=$BUILDPLATFORM docker.io/library/maven:3.10-eclipse-temurin-25 AS jars
ARG VERSION=2.5.146
# The URL of a Maven repository with Cruise Control, if you use a mirror.
ARG REPOSITORY=
WORKDIR /build

COPY <<'EOF' pom.xml
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.koperator</groupId>
  <artifactId>cruise-control-image</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <repositories>
    <repository><id>central</id><url>https://repo.maven.apache.org/maven2</url></repository>
    <repository><id>cruise-control</id><url>${cc.repository}</url></repository>
  </repositories>
  <dependencyManagement>
    <dependencies>
      <!-- Cruise Control pins this version for CVE-2025-48734, in a way that Maven ignores. -->
      <dependency><groupId>commons-beanutils</groupId><artifactId>commons-beanutils</artifactId><version>1.11.0</version></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency><groupId>${cc.group}</groupId><artifactId>cruise-control</artifactId><version>${cc.version}</version></dependency>
  </dependencies>
</project>
EOF

RUN <<'EOF'
set -eu
# Since 3.1.0, the project is at the Linux Foundation and publishes to Maven Central.
case $VERSION in
2.* | 3.0.*) group=com.linkedin.cruisecontrol published=https://linkedin.jfrog.io/artifactory/cruise-control ;;
*) group=io.cruise-control published=https://repo.maven.apache.org/maven2 ;;
esac
mvn --batch-mode --strict-checksums -Dcc.group="$group" -Dcc.version="$VERSION" -Dcc.repository="${REPOSITORY:-$published}" \
  org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies -DincludeScope=runtime -DoutputDirectory=image/libs
# The default of spec.cruiseControl.metricsReporter.jar looks here.
mkdir -p image/cruise-control-metrics-reporter/build/libs
cp image/libs/cruise-control-metrics-reporter-*.jar image/cruise-control-metrics-reporter/build/libs/
EOF

# The jars come without a start script. This one has the path of the project's own, the default of spec.cruiseControl.command.
COPY --chmod=755 <<'EOF' image/kafka-cruise-control-start.sh
#!/bin/sh
set -f
exec java ${HEAP_OPTS:-$KAFKA_HEAP_OPTS} ${JVM_PERFORMANCE_OPTS:-$KAFKA_JVM_PERFORMANCE_OPTS} ${JMX_OPTS:-$KAFKA_JMX_OPTS} \
  ${LOG4J_OPTS:-$KAFKA_LOG4J_OPTS} ${JVM_OPTS:-$KAFKA_OPTS} -cp "${CLASSPATH:+$CLASSPATH:}${0%/*}/libs/*" \
  com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain "$@"
EOF

# Cruise Control is built and tested for Java 17.
FROM docker.io/library/eclipse-temurin:17-jre
WORKDIR /opt/cruise-control
COPY --from=jars /build/image .
USER 1000
ENTRYPOINT ["/opt/cruise-control/kafka-cruise-control-start.sh"]
