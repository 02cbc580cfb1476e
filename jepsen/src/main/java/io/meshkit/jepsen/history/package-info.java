/**
 * The history of a fault test: what the clients invoked and observed, as JSON lines in Jepsen's format. Workloads write
 * it, and checkers read it.
 *
 * <p>A client process has one operation in flight at a time, and is never used again after an operation with an unknown
 * outcome. The order of the lines is the real-time order.
 *
 * <h2>Format</h2>
 *
 * <p>{@code time} is in nanoseconds of a single monotonic clock, and {@code index} increases from line to line. Each
 * operation has an invocation ({@code invoke}) and a completion ({@code ok}, {@code fail} or {@code info}), which
 * repeats the {@code f} and {@code key} of the invocation. {@code info} means that the outcome is unknown: the
 * operation may have taken effect, may take effect later, or may never do so.
 *
 * <pre>{@code
 * {"index":17,"time":1234,"process":3,"type":"invoke","f":"cas","key":"ns/a","value":["v1","v2"],"node":"n2"}
 * {"index":21,"time":1290,"process":3,"type":"ok","f":"cas","key":"ns/a","value":["v1","v2"],"rev":881,"term":4}
 * {"index":22,"time":1300,"process":"nemesis","type":"info","f":"start-partition","value":{"n1":["n2","n3"]}}
 * }</pre>
 *
 * <p>Client processes are identified by numbers. Every other event has the type {@code info} and belongs to a process
 * with a name. If a history contains several workloads, every client event names its workload in the field
 * {@code workload}, and each workload has its own keys and request ids. {@code check --workload register,lock} then
 * checks each workload with its own checkers, and the whole history with the checkers of the guarantees that apply to
 * all workloads.
 *
 * <p>The {@code value} of a record can be any JSON. It is the same in operations, watch events, the audit log and the
 * state.
 *
 * <h2>Operations of clients</h2>
 *
 * <p>Each workload records these operations. The field {@code f} holds the name of the operation.
 *
 * <ul>
 *   <li><b>register</b>: {@code read} returns a value or null, {@code write} takes a value, {@code cas} takes [old,
 *       new], and {@code delete} takes nothing. An {@code ok} has {@code rev}.
 *   <li><b>append</b>: {@code txn} takes [["append", key, n], ["r", key, null], …]. The completion replaces each null
 *       with the list that was read, such as [1, 2, …]. Every appended n is unique for its key.
 *   <li><b>watch</b>: The mutations of register, and the watch events below.
 *   <li><b>lock</b>: {@code lock-acquire}, {@code lock-renew} and {@code lock-release}, whose key is the leadership
 *       scope. The invocation has {@code ttlMs} and {@code holder}, and an {@code ok} has {@code token}.
 *       {@code lock-write} is a write that the fencing token protects; its invocation has {@code token}.
 *   <li><b>lease</b>: {@code lease-grant}, {@code lease-keepalive} and {@code lease-revoke}, whose key is the lease.
 *       The invocation has {@code ttlMs}. {@code lease-read} returns true if the lease is alive and false if it is
 *       gone. A keep-alive that completes with {@code fail} and the {@code error} {@code LEASE_EXPIRED} or
 *       {@code NOT_FOUND} also reports that the lease is gone.
 *   <li><b>idem</b>: Any mutation whose invocation has {@code idem}, the request id. Each attempt with the same id is a
 *       separate operation. An {@code ok} has {@code rev}, and has {@code changed} set to false if the mutation changed
 *       nothing.
 *   <li><b>audit</b>: Any mutation. It is checked against the final reads.
 *   <li><b>shard</b>: {@code shard-assign} takes the owner, and its key is the shard. An {@code ok} has {@code epoch}.
 *       {@code shard-read} returns {"owner", "epoch"}. {@code shard-write} is a write that the epoch protects; its
 *       invocation has {@code epoch}.
 *   <li><b>rbac</b>: {@code rbac-grant} and {@code rbac-revoke}, whose key is the principal. An {@code ok} has
 *       {@code rev}. Any other operation has {@code principal} in its invocation and {@code rev} in its {@code ok}; for
 *       a read, {@code rev} is the revision that it returned. If grants have {@code idem} and the history includes the
 *       audit log, the outcome of every grant is known at the end.
 *   <li><b>own</b>: {@code own-write} is a write that the shard's epoch protects, and its key is the shard. The
 *       invocation has {@code epoch}, {@code worker} and {@code idem}, and an {@code ok} has {@code rev}.
 *       {@code own-read} returns {"owner", "holder", "epoch"}; the last two are present only if a worker holds the
 *       shard. {@code plan-create}, {@code plan-approve}, {@code plan-pause}, {@code plan-resume}, {@code plan-cancel},
 *       {@code plan-rollback} and {@code plan-read} act on rebalance plans. {@code plans-read} returns all changes of
 *       plans in order, as [{"rev", "plan", "state", "ended", "moves": [{"shard", "from", "to", "state", "attempts",
 *       "epoch"}]}]. Its field {@code awaited} is a revision: plans created up to that revision were given time to
 *       finish.
 *   <li><b>client</b>: The operations of register, and the events of applications below.
 *   <li><b>mirror</b>: {@code write} takes a value, and {@code delete} takes nothing. The invocation has {@code idem}
 *       and {@code via}, which is {@code sdk} or the region that was called directly.
 *   <li><b>certificate</b>: The operations of rbac. Here {@code rbac-grant} is a join that obtains a certificate, and
 *       {@code rbac-revoke} revokes that certificate. The key and {@code principal} are the certificate's name.
 * </ul>
 *
 * <h2>Events of named processes</h2>
 *
 * <p>Each entry gives the {@code f} of an event, and then its {@code value} and meaning.
 *
 * <p>The process {@code watch-N} records:
 *
 * <ul>
 *   <li>{@code watch-start}: {"from"} is the revision after which the watch wants events, or null to start from now.
 *       The optional {@code key} limits the watch to that key. {@code watch-N} names one watch across all its
 *       reconnections.
 *   <li>{@code watch-event}: {"rev": 12, "changes": [{"key": "ns/a", "value": …}, …]}. A null value means that the key
 *       was deleted.
 *   <li>{@code watch-bookmark}: {"rev": 15} means that everything up to and including revision 15 has been delivered.
 *   <li>{@code watch-resume}: {"from": 12} means that the watch reconnected and requests the events after revision 12.
 *   <li>{@code watch-compacted}: {"rev": 9} means that the watch cannot continue because of compaction. A new
 *       {@code watch-start} may follow.
 *   <li>{@code watch-end}: The watch was closed normally. Everything up to its last bookmark must have arrived.
 * </ul>
 *
 * <p>A worker records:
 *
 * <ul>
 *   <li>{@code own-work}: {"from", "to"}, in nanoseconds, is a period in which the process believed that it owned the
 *       shard {@code key} under {@code epoch}.
 * </ul>
 *
 * <p>The process {@code workers} records:
 *
 * <ul>
 *   <li>{@code own-healed}: The quorum has recovered from all faults.
 *   <li>{@code own-end}: {"shards": […], "boundMs"} lists the shards that the workers had to work on until now, and the
 *       longest time that a shard may be without a worker.
 * </ul>
 *
 * <p>An application records:
 *
 * <ul>
 *   <li>{@code client-waited}: {"what", "from", "to"}, in nanoseconds, is a call or a watch event that took longer than
 *       0.2 s.
 *   <li>{@code client-failed}, {@code client-lost}: A text that names the call that failed, or the lease, leadership or
 *       shard that was lost.
 *   <li>{@code client-end}: {"calls", "events"} gives the total numbers of calls and watch events.
 * </ul>
 *
 * <p>The process {@code final} records:
 *
 * <ul>
 *   <li>{@code audit}: An array of {"rev", "request", "actor", "changes": [{"key", "value"}]} in revision order. The
 *       event has {@code node}. A node's audit log may be split over several events.
 *   <li>{@code state}: {key: value, …} contains all records. The event has {@code node} and {@code rev}.
 *   <li>{@code hash}: {"rev": 881, "chain": "…", "state": "…"}. The event has {@code node}.
 * </ul>
 *
 * <p>The process {@code regions} records:
 *
 * <ul>
 *   <li>{@code promote}, {@code promoted}: {@code promote} is recorded before the command is sent, and its value is the
 *       reason for the promotion. {@code promoted}, with {"epoch", "forced"}, is recorded when the region {@code key}
 *       has become the primary.
 *   <li>{@code log}: A part of the region's audit log: [{"rev", "origin", "before": [epoch, sequence], "after",
 *       "request", "changes"}]. An entry that has only {"rev"} means that the region rejoins.
 *   <li>{@code lost}: {"records", "entries"} is what the region lists as lost. The entries have the same format as in
 *       {@code log}.
 *   <li>{@code records}, {@code last-records}: {"rev", "state": {key: value}} contains the region's records:
 *       {@code records} under load, and {@code last-records} at the end.
 * </ul>
 *
 * <p>The process {@code nemesis} records:
 *
 * <ul>
 *   <li>{@code start-…}, {@code stop-…}: Any value. {"at", "elected"}, in nanoseconds, marks an election. {"node",
 *       "writesResumeMs"} marks a fault of that node's disk, and gives the time within which writes must resume.
 * </ul>
 */
@NullMarked
package io.meshkit.jepsen.history;

import org.jspecify.annotations.NullMarked;
