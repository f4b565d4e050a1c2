package io.skerry.client.admin;

import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Describes a credential without its secret.
///
/// @param id public identifier, used to revoke it; for an S3 key, its access key ID
/// @param user the user that it authenticates as, or the name of a gateway
/// @param role always `USER` except for devices and browser sessions
/// @param note description given at creation; for a device, by default its host name
/// @param lastActive its last request, to within 15 seconds; empty if it has not been used
/// @param expires empty if it is valid until it is revoked
/// @param scope restrictions on the user's permissions
/// @param createdBy ID of the device from which it was created or invited; empty if unknown
/// @param current whether the caller is authenticated with it
/// @param workload present for a workload binding
/// @param mirroredNamespaces present if it or its creator came from another site: the only
///   namespaces in which it works
public record CredentialStatus(
    CredentialKind kind,
    String id,
    String user,
    Role role,
    String note,
    Instant created,
    Optional<Instant> lastActive,
    Optional<Instant> expires,
    TokenScope scope,
    String createdBy,
    boolean current,
    Optional<WorkloadStatus> workload,
    Optional<List<String>> mirroredNamespaces) {}
