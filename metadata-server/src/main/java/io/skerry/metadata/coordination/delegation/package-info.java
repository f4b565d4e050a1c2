/// The leader's side of delegations: short leases that let clients cache metadata without losing
/// linearizability (P2). `ReadSet` records what a response depends on, and `DelegationTable` grants
/// those keys and recalls them before a conflicting change commits. All state is in memory.
@NullMarked
package io.skerry.metadata.coordination.delegation;

import org.jspecify.annotations.NullMarked;
