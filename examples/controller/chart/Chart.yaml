apiVersion: v2
name: readdress
description: An ingress controller that serves the Ingresses of ingress-nginx unchanged
version: 0.1.0
