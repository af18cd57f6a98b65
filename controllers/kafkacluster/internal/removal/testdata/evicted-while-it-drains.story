Given a broker with 3 replicas whose Pod is evicted.
- Keep (Replicas): broker 7 stays until its replicas have moved to other brokers (3 left).
