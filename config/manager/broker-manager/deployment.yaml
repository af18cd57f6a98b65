apiVersion: apps/v1
kind: Deployment
metadata:
  name: broker-manager
  namespace: koperator-system
  labels:
    app.kubernetes.io/name: broker-manager
    app.kubernetes.io/part-of: koperator
spec:
  # The second replica has everything in its cache and takes over within seconds when a node dies.
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: broker-manager}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: broker-manager
        app.kubernetes.io/part-of: koperator
        # Lets the Pod through the NetworkPolicies of the clusters, to the listeners between nodes.
        kafka.koperator.dev/client: "true"
      annotations:
        kubectl.kubernetes.io/default-container: broker-manager
    spec:
      serviceAccountName: broker-manager
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true # the image sets the user ID, so that OpenShift can assign another
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels: {app.kubernetes.io/name: broker-manager}
      containers:
      - name: broker-manager
        image: koperator/broker-manager:dev
        imagePullPolicy: IfNotPresent
        args:
        - --leader-elect
        - --health-probe-bind-address=:8081
        - --metrics-bind-address=:8080
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: RELATED_IMAGE_JMX_EXPORTER, value: ""} # the default of spec.metrics.image; a release fills it in
        - {name: GOGC, value: "40"} # so that 10,000 KafkaTopics need about the memory that is requested
        ports:
        - {name: metrics, containerPort: 8080}
        - {name: page, containerPort: 8443}
        - {name: health, containerPort: 8081}
        livenessProbe:
          httpGet: {path: /healthz, port: health}
          periodSeconds: 20
          initialDelaySeconds: 15
        readinessProbe:
          httpGet: {path: /readyz, port: health}
          periodSeconds: 5
        resources:
          requests: {cpu: 50m, memory: 128Mi}
          limits: {memory: 512Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
