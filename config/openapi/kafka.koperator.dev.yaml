# Generated from the CustomResourceDefinitions by `make update-golden`: the keys that kustomize merges lists by.
definitions:
  dev.koperator.kafka.v1beta1.CruiseControlOperation:
    properties:
      spec:
        properties:
          brokers:
            items: null
            type: array
            x-kubernetes-patch-strategy: merge
          destinationBrokers:
            items: null
            type: array
            x-kubernetes-patch-strategy: merge
          goals:
            items: null
            type: array
            x-kubernetes-patch-strategy: merge
          topics:
            properties:
              names:
                items: null
                type: array
                x-kubernetes-patch-strategy: merge
          volumes:
            items:
              properties:
                names:
                  items: null
                  type: array
                  x-kubernetes-patch-strategy: merge
            type: array
            x-kubernetes-patch-merge-key: broker
            x-kubernetes-patch-strategy: merge
    x-kubernetes-group-version-kind:
    - group: kafka.koperator.dev
      kind: CruiseControlOperation
      version: v1beta1
  dev.koperator.kafka.v1beta1.KafkaAdjustment:
    properties:
      spec:
        properties:
          stop:
            properties:
              nodes:
                items: null
                type: array
                x-kubernetes-patch-strategy: merge
    x-kubernetes-group-version-kind:
    - group: kafka.koperator.dev
      kind: KafkaAdjustment
      version: v1beta1
  dev.koperator.kafka.v1beta1.KafkaBackup:
    properties:
      spec:
        properties:
          excludeTopics:
            items: null
            type: array
            x-kubernetes-patch-strategy: merge
          podTemplate:
            $ref: '#/definitions/io.k8s.api.core.v1.PodTemplateSpec'
          topics:
            items: null
            type: array
            x-kubernetes-patch-strategy: merge
    x-kubernetes-group-version-kind:
    - group: kafka.koperator.dev
      kind: KafkaBackup
      version: v1beta1
  dev.koperator.kafka.v1beta1.KafkaCluster:
    properties:
      spec:
        properties:
          alerts:
            properties:
              actions:
                items: null
                type: array
                x-kubernetes-patch-merge-key: name
                x-kubernetes-patch-strategy: merge
          authorization:
            properties:
              superUsers:
                items: null
                type: array
                x-kubernetes-patch-strategy: merge
          bootstrapAliases:
            items: null
            type: array
            x-kubernetes-patch-strategy: merge
          cruiseControl:
            properties:
              automation:
                properties:
                  rebalance:
                    properties:
                      onGoalViolation:
                        properties:
                          additionalGoals:
                            items: null
                            type: array
                            x-kubernetes-patch-strategy: merge
              goals:
                items: null
                type: array
                x-kubernetes-patch-strategy: merge
              hardGoals:
                items: null
                type: array
                x-kubernetes-patch-strategy: merge
              podTemplate:
                $ref: '#/definitions/io.k8s.api.core.v1.PodTemplateSpec'
              resources:
                properties:
                  claims:
                    items: null
                    type: array
                    x-kubernetes-patch-merge-key: name
                    x-kubernetes-patch-strategy: merge
          envoy:
            properties:
              deploymentTemplate:
                $ref: '#/definitions/io.k8s.api.apps.v1.Deployment'
              groups:
                items:
                  properties:
                    brokers:
                      items: null
                      type: array
                      x-kubernetes-patch-strategy: merge
                    nodeGroups:
                      items: null
                      type: array
                      x-kubernetes-patch-strategy: merge
                type: array
                x-kubernetes-patch-merge-key: name
                x-kubernetes-patch-strategy: merge
              podTemplate:
                $ref: '#/definitions/io.k8s.api.core.v1.PodTemplateSpec'
              resources:
                properties:
                  claims:
                    items: null
                    type: array
                    x-kubernetes-patch-merge-key: name
                    x-kubernetes-patch-strategy: merge
          imagePullSecrets:
            items: null
            type: array
            x-kubernetes-patch-merge-key: name
            x-kubernetes-patch-strategy: merge
          listeners:
            items:
              properties:
                direct:
                  properties:
                    brokers:
                      items: null
                      type: array
                      x-kubernetes-patch-merge-key: id
                      x-kubernetes-patch-strategy: merge
                external:
                  properties:
                    allowedSources:
                      items: null
                      type: array
                      x-kubernetes-patch-strategy: merge
                    brokers:
                      items: null
                      type: array
                      x-kubernetes-patch-merge-key: id
                      x-kubernetes-patch-strategy: merge
                    service:
                      properties:
                        loadBalancerSourceRanges:
                          items: null
                          type: array
                          x-kubernetes-patch-strategy: merge
                    serviceTemplate:
                      $ref: '#/definitions/io.k8s.api.core.v1.Service'
            type: array
            x-kubernetes-patch-merge-key: name
            x-kubernetes-patch-strategy: merge
          nodeGroups:
            items:
              properties:
                ids:
                  items: null
                  type: array
                  x-kubernetes-patch-strategy: merge
                podTemplate:
                  $ref: '#/definitions/io.k8s.api.core.v1.PodTemplateSpec'
                resources:
                  properties:
                    claims:
                      items: null
                      type: array
                      x-kubernetes-patch-merge-key: name
                      x-kubernetes-patch-strategy: merge
                roles:
                  items: null
                  type: array
                  x-kubernetes-patch-strategy: merge
                volumes:
                  items: null
                  type: array
                  x-kubernetes-patch-merge-key: name
                  x-kubernetes-patch-strategy: merge
            type: array
            x-kubernetes-patch-merge-key: name
            x-kubernetes-patch-strategy: merge
          nodes:
            items:
              properties:
                podTemplate:
                  $ref: '#/definitions/io.k8s.api.core.v1.PodTemplateSpec'
                resources:
                  properties:
                    claims:
                      items: null
                      type: array
                      x-kubernetes-patch-merge-key: name
                      x-kubernetes-patch-strategy: merge
                volumes:
                  items: null
                  type: array
                  x-kubernetes-patch-merge-key: name
                  x-kubernetes-patch-strategy: merge
            type: array
            x-kubernetes-patch-merge-key: id
            x-kubernetes-patch-strategy: merge
          plugins:
            items: null
            type: array
            x-kubernetes-patch-merge-key: name
            x-kubernetes-patch-strategy: merge
          podTemplate:
            $ref: '#/definitions/io.k8s.api.core.v1.PodTemplateSpec'
          rebalancing:
            properties:
              rebalance:
                properties:
                  onGoalViolation:
                    properties:
                      additionalGoals:
                        items: null
                        type: array
                        x-kubernetes-patch-strategy: merge
          resources:
            properties:
              claims:
                items: null
                type: array
                x-kubernetes-patch-merge-key: name
                x-kubernetes-patch-strategy: merge
          tieredStorage:
            properties:
              egressPorts:
                items: null
                type: array
                x-kubernetes-patch-strategy: merge
    x-kubernetes-group-version-kind:
    - group: kafka.koperator.dev
      kind: KafkaCluster
      version: v1beta1
  dev.koperator.kafka.v1beta1.KafkaConnectorSet:
    properties:
      spec:
        properties:
          connectors:
            items:
              properties:
                consume:
                  items: null
                  type: array
                  x-kubernetes-patch-strategy: merge
                kafkaClients:
                  items: null
                  type: array
                  x-kubernetes-patch-strategy: merge
                produce:
                  items: null
                  type: array
                  x-kubernetes-patch-strategy: merge
            type: array
            x-kubernetes-patch-merge-key: name
            x-kubernetes-patch-strategy: merge
          imagePullSecrets:
            items: null
            type: array
            x-kubernetes-patch-merge-key: name
            x-kubernetes-patch-strategy: merge
          plugins:
            items: null
            type: array
            x-kubernetes-patch-merge-key: name
            x-kubernetes-patch-strategy: merge
          podTemplate:
            $ref: '#/definitions/io.k8s.api.core.v1.PodTemplateSpec'
          resources:
            properties:
              claims:
                items: null
                type: array
                x-kubernetes-patch-merge-key: name
                x-kubernetes-patch-strategy: merge
    x-kubernetes-group-version-kind:
    - group: kafka.koperator.dev
      kind: KafkaConnectorSet
      version: v1beta1
  dev.koperator.kafka.v1beta1.KafkaRestore:
    properties:
      spec:
        properties:
          excludeTopics:
            items: null
            type: array
            x-kubernetes-patch-strategy: merge
          podTemplate:
            $ref: '#/definitions/io.k8s.api.core.v1.PodTemplateSpec'
          topics:
            items: null
            type: array
            x-kubernetes-patch-strategy: merge
    x-kubernetes-group-version-kind:
    - group: kafka.koperator.dev
      kind: KafkaRestore
      version: v1beta1
  dev.koperator.kafka.v1beta1.KafkaTopic:
    properties:
      spec: null
    x-kubernetes-group-version-kind:
    - group: kafka.koperator.dev
      kind: KafkaTopic
      version: v1beta1
  dev.koperator.kafka.v1beta1.KafkaUser:
    properties:
      spec:
        properties:
          produce:
            items: null
            type: array
            x-kubernetes-patch-strategy: merge
    x-kubernetes-group-version-kind:
    - group: kafka.koperator.dev
      kind: KafkaUser
      version: v1beta1
