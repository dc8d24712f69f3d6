apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: readdress
spec:
  controller: readdress.example/controller
---
# This takes the keys of ingress-nginx that concern routing and access control.
# Others, such as use-forwarded-headers, need -drop-in.
apiVersion: v1
kind: ConfigMap
metadata:
  name: readdress
  namespace: readdress
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: readdress
  namespace: readdress
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels:
      app.kubernetes.io/name: readdress
  template:
    metadata:
      labels:
        app.kubernetes.io/name: readdress
    spec:
      serviceAccountName: readdress
      # This must exceed -shutdown-delay plus -drain-timeout.
      terminationGracePeriodSeconds: 45
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: readdress
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      volumes:
        - {name: request-bodies, emptyDir: {}}
      containers:
        - name: controller
          # No image is published. Build the Dockerfile and put your image here.
          image: readdress-controller:dev
          args:
            - -namespace=readdress
            - -service=readdress
            - -ingress-class=readdress=nginx
            - -configmap=nginx=readdress
            - -shutdown-delay=15s
          env:
            - name: GOMEMLIMIT
              valueFrom:
                resourceFieldRef: {resource: limits.memory}
          volumeMounts:
            - {name: request-bodies, mountPath: /tmp}
          ports:
            - {name: http, containerPort: 8080}
            - {name: https, containerPort: 8443}
            - {name: admin, containerPort: 8081}
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 2
            # The failures must outlast -shutdown-delay. Once the pod is unready, kube-proxy
            # drops what the load balancer still sends to its node.
            failureThreshold: 10
          livenessProbe:
            httpGet: {path: /healthz, port: admin}
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
---
apiVersion: v1
kind: Service
metadata:
  name: readdress
  namespace: readdress
spec:
  type: LoadBalancer
  # Source ranges need the client's address. The default policy would replace it
  # with that of a node.
  externalTrafficPolicy: Local
  selector:
    app.kubernetes.io/name: readdress
  ports:
    - {name: http, port: 80, targetPort: http}
    - {name: https, port: 443, targetPort: https}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: readdress
  namespace: readdress
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: readdress
