name: Bug report
description: Something does not work as documented. For a vulnerability, follow SECURITY.md instead.
labels: [bug]
body:
- type: textarea
  id: problem
  attributes:
    label: What happened?
    description: What did you do, what did you expect, and what did you see?
  validations: {required: true}
- type: input
  id: versions
  attributes:
    label: Versions
    description: Koperator, Kafka, and Kubernetes with its platform.
  validations: {required: true}
- type: textarea
  id: bundle
  attributes:
    label: Support bundle
    description: >-
      Attach the file that `kubectl koperator support-bundle CLUSTER` writes. Secrets are redacted, but review it first, because
      issues are public. If a make target failed, paste the output of `make doctor` instead.
