# A Kafka Streams application: here Kafka's WordCountDemo, whose application.id is streams-wordcount.
# Create the input and output topics, and configure the application with client.properties from the Secret wordcount-kafka.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata: {name: wordcount}
spec:
  clusterRef: {name: orders}
  consume: [{topics: [streams-plaintext-input], group: streams-wordcount, type: Streams}]
  produce: [streams-wordcount-output]
