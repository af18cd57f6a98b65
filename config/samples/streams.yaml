# The minimal ACLs for a Kafka Streams application: here Kafka's WordCountDemo, whose application.id is streams-wordcount.
# Create the input and output topics, and configure the application with client.properties from the Secret wordcount-kafka.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata: {name: wordcount}
spec:
  clusterRef: {name: orders}
  consume: [{topics: [streams-plaintext-input], group: streams-wordcount}]
  produce: [streams-wordcount-output]
  acls:
  # Changelog and repartition topics. Delete lets Streams purge processed records.
  # The prefix matches any topic, such as this demo's output, so reserve it for the application.
  - {resource: Topic, name: streams-wordcount-*, operations: [Create, Read, Write, Delete]}
  # Only for processing.guarantee=exactly_once_v2.
  - {resource: TransactionalID, name: streams-wordcount-*, operations: [Write]}
