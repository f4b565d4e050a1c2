package io.skerry.proto.types;

/// The claims that the OIDC token of a workload must have. Each is compared exactly.
///
/// @param subject for Kubernetes, `system:serviceaccount:NAMESPACE:NAME`
public record WorkloadClaims(String issuer, String audience, String subject) {}
