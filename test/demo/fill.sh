# Writes 48 MB to a topic of its own. What it prints is shown to the user.
quietly tool kafka-topics.sh --create --if-not-exists --topic "$TOPIC-data" --partitions 12 --replication-factor 3
write "$TOPIC-data" 6000 8000
echo "topic $TOPIC-data: 12 partitions, replication factor 3, 48 MB written to it"
