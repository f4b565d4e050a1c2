apiVersion: v2
name: skerry
description: A Skerry distributed file system that initializes itself and grows by replica count
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.27.0-0"
