package io.skerry.client.admin;

import io.skerry.proto.types.WorkloadClaims;

/// The tokens that a new workload binding accepts.
///
/// @param claims an empty audience selects `skerry:CLUSTER`
/// @param jwks the issuer's public keys as a JWK set; if empty, the metadata servers obtain the
///   current keys through the issuer's discovery document
/// @param caCertificates the CAs of the issuer's TLS certificate as PEM; empty for the public ones
public record WorkloadTrust(WorkloadClaims claims, String jwks, String caCertificates) {}
