# For `omnirelay chaos run`; docs/operations/chaos.md has all fields. Scenarios with the tag live can also run on a quorum in use.
scenarios:
  - id: leader-moved
    description: The leader hands over.
    tags: [live]
    steps:
      - experiment: {fault: transfer, nodes: [leader], duration: 5s}
    objectives: {checkers: [linearizable], okPercentMin: 100, outageMax: 5s}
    rollback: {within: 30s}

  - id: slow-node
    description: A follower is slow, then the leader.
    tags: [live]
    steps:
      - experiment: {fault: latency, nodes: [follower], delay: 300ms, duration: 6s}
      - experiment: {fault: latency, nodes: [leader], delay: 100ms, duration: 6s}
    objectives: {checkers: [linearizable], okPercentMin: 100, outageMax: 3s}
    rollback: {within: 30s}

  - id: lossy-node
    description: A follower loses a third of all messages.
    tags: [live]
    steps:
      - experiment: {fault: loss, nodes: [follower], percent: 33, duration: 8s}
    objectives: {checkers: [linearizable], okPercentMin: 100, outageMax: 3s}
    rollback: {within: 30s}

  - id: node-restarted
    description: A follower restarts, then the leader.
    tags: [live]
    prerequisites: {scenarios: [leader-moved]}
    steps:
      - experiment: {fault: restart, nodes: [follower], duration: 6s}
      - experiment: {fault: restart, nodes: [leader], duration: 6s}
    objectives: {checkers: [linearizable], okPercentMin: 100, outageMax: 8s}
    rollback: {within: 30s}

  - id: certificate-ended
    description: The leader's certificate has ended.
    tags: [live]
    steps:
      - experiment: {fault: certificate, nodes: [leader], duration: 6s}
    objectives: {checkers: [linearizable], okPercentMin: 100, outageMax: 3s}
    rollback: {within: 30s}

  - id: http3-blocked
    description: No packet of HTTP/3 reaches the leader.
    tags: [live]
    steps:
      - experiment: {fault: transport, nodes: [leader], transport: http3, duration: 10s}
    objectives: {checkers: [linearizable], okPercentMin: 100, outageMax: 8s}
    rollback: {within: 30s}

  - id: leader-lost
    description: A node is killed, then the leader cut off.
    tags: [sandbox]
    workloads: [register, watch]
    steps:
      - {fault: kill, duration: 5s}
      - {fault: "partition:leader", duration: 12s}
    objectives: {checkers: [linearizable], okPercentMin: 50, outageMax: 15s}

  - id: bad-network
    description: Packets are lost, then go only one way.
    tags: [sandbox]
    workloads: [register, lease]
    steps:
      - {fault: "loss:20", duration: 6s}
      - {fault: "partition:one-way", duration: 6s}
    objectives: {checkers: [linearizable], okPercentMin: 50, outageMax: 15s}

  - id: cluster-lost
    description: The active cluster's peers stop, and its standby takes over automatically.
    tags: [sandbox]
    workloads: [standby]
    rate: 20
    steps:
      - {fault: cluster-outage, duration: 20s}
    objectives: {checkers: [automatic-failover], okPercentMin: 50, outageMax: 15s}

  - id: cluster-kept
    description: The registry is partitioned for much longer than the failover policy's time, and no cluster fails over.
    tags: [sandbox]
    workloads: [standby]
    rate: 20
    steps:
      - {fault: "partition:leader", duration: 45s}
      - {fault: "partition:one-way", duration: 15s}
    objectives: {checkers: [automatic-failover], okPercentMin: 30}

  - id: membership-surge
    description: Members join, leave and are replaced.
    tags: [sandbox]
    steps:
      - {fault: member, duration: 12s}
      - {fault: member, duration: 12s}
      - {fault: member, duration: 12s}
    objectives: {checkers: [linearizable], okPercentMin: 50, outageMax: 15s}
