package io.skerry.client.admin;

import io.skerry.proto.types.AuditOutcome;
import java.time.Instant;

/// One audited request. Control characters in its texts are escaped, and long texts are shortened.
///
/// @param server the metadata server that handled it, whose clock gave the time
/// @param principal the caller, such as `user/alice`, or `unknown`
/// @param credential the kind and ID of the caller's credential; empty if there is none
/// @param address the host and port from which it came; a gateway's for the users of a gateway
/// @param action the operation and its arguments
/// @param result the outcome with its details, such as an error message
public record AuditRecord(
    Instant time,
    String server,
    String principal,
    String credential,
    String address,
    String action,
    AuditOutcome outcome,
    String result) {}
