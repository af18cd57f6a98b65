package desired

// CloseJMX is a line for a start script. Without KAFKA_JMX_OPTS, Kafka's scripts open JMX on a random port, without a password. Any
// property of the JMX agent would start it, so the value is a space. The exporter does not need that agent. A user who configures
// it may rely on Kafka's other options, and keeps them.
const CloseJMX = `env | grep -Eq '^JMX_PORT=.|jmxremote' || export KAFKA_JMX_OPTS="${KAFKA_JMX_OPTS:- }"` + "\n"
