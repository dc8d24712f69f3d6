# No image is published. Build ../deploy/Dockerfile and name your image here.
image: readdress-controller:dev
imagePullSecrets: []
replicas: 2

# Take the defaults of ingress-nginx, and apply all of its ConfigMap.
dropIn: true
# Turn this off while the old controller still serves the class.
writeStatus: true

ingressClass:
  name: nginx
  # The chart of ingress-nginx owns the IngressClass until you uninstall it.
  create: false
  # Also serve the Ingresses that name no class, and with create mark it as the default.
  default: false

# Set either the keys of the ConfigMap, which are controller.config in the chart of
# ingress-nginx, or the NAMESPACE/NAME of one that exists.
config: {}
existingConfigMap: ""

# A Secret for hosts without a certificate, and a Service for requests without a
# route, each as NAMESPACE/NAME.
defaultCertificate: ""
defaultBackend: ""
# Follow ExternalName Services, as ingress-nginx does. Whoever can create one can
# then reach all that the controller can.
externalNames: true
# If any are listed, the controller gets rights only there, in its own namespace,
# and for the objects that are named above. One that does not exist is skipped
# until the next upgrade.
watchNamespaces: []
# Also serve a GatewayClass with the release's name. This needs the Gateway API's CRDs.
gatewayAPI: false
# The routes that the objects of one namespace may multiply their paths to, through
# aliases, snippets and the like. 0 stands for 25000, and -1 for no limit. Raise the
# memory limit with it.
routeBudget: 0

logLevel: info
extraArgs: []
# Further RBAC rules for the watched namespaces, such as for the CRDs of other dialects.
extraRules: []

service:
  type: LoadBalancer
  # Copy these three from the old Service, or the load balancer may be open to everybody.
  # Leave out the annotations that claim what two Services cannot share:
  # - A DNS name: external-dns.alpha.kubernetes.io/hostname and internal-hostname, and
  #   azure-dns-label-name. Move these when you switch.
  # - An address: aws-load-balancer-eip-allocations, aws-load-balancer-private-ipv4-addresses,
  #   azure-pip-name, azure-load-balancer-ipv4, networking.gke.io/load-balancer-ip-addresses,
  #   and MetalLB's loadBalancerIPs.
  # - The load balancer itself: any that gives its name or ID, such as aws-load-balancer-name
  #   and kubernetes.digitalocean.com/load-balancer-id.
  loadBalancerSourceRanges: []
  loadBalancerClass: ""
  annotations: {}
  # Source ranges need the client's address, which the policy Cluster would replace.
  externalTrafficPolicy: Local
  # Further fields, such as loadBalancerIP or ipFamilyPolicy.
  spec: {}

resources:
  requests: {cpu: 100m, memory: 128Mi}
  limits: {memory: 1Gi}
podAnnotations: {}
# Further fields of the pods, such as nodeSelector, tolerations or priorityClassName.
podSpec: {}
