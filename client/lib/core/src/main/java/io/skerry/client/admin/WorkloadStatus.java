package io.skerry.client.admin;

import io.skerry.proto.types.WorkloadClaims;
import java.util.Optional;

/// What a workload needs to use its binding. None of it is secret.
///
/// @param address the value for `WorkloadLogin` or `SKERRY_WORKLOAD`; it changes with the CA
/// @param s3Endpoint the URL that an S3 gateway registered most recently; empty if none has
public record WorkloadStatus(WorkloadClaims claims, String address, Optional<String> s3Endpoint) {}
