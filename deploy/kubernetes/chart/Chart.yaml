apiVersion: v2
name: meshkit-registry
description: A Raft-replicated database for the control plane of a service mesh
version: 0.8.0-SNAPSHOT
