package io.skerry.client.admin;

import io.skerry.proto.types.AuditOutcome;
import java.time.Instant;
import java.util.Optional;

/// Selects audit records. A component that is empty matches all of them.
///
/// @param user the name of the user, server or gateway that made the request
/// @param text words that must all occur in the record, in any case
/// @param since inclusive
/// @param until exclusive
public record AuditQuery(
    String user,
    String text,
    Optional<AuditOutcome> outcome,
    Optional<Instant> since,
    Optional<Instant> until) {}
