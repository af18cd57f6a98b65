apiVersion: v2
name: koperator
description: Runs Apache Kafka on Kubernetes
type: application
version: 0.0.0-dev
appVersion: v0.0.0-dev
kubeVersion: ">=1.32.0-0"
keywords: [kafka, operator]
