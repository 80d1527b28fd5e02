apiVersion: v2
name: varve
description: Transactional multi-version key-value store over HTTP on embedded RocksDB
type: application
version: 0.6.0-SNAPSHOT
appVersion: "0.6.0-SNAPSHOT"
# persistentVolumeClaimRetentionPolicy is on by default from here; the suffix lets builds of vendors in.
kubeVersion: ">=1.27.0-0"
keywords:
  - key-value
  - database
  - mvcc
  - transactions
icon: data:image/svg+xml,%3Csvg%20xmlns='http://www.w3.org/2000/svg'%20viewBox='0%200%2032%2032'%3E%3Cpath%20fill='%23326ce5'%20d='M2%204h8l6%2016%206-16h8L18%2029h-4z'/%3E%3C/svg%3E
annotations:
  licenses: Apache-2.0
