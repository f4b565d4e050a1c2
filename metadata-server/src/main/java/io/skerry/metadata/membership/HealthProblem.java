package io.skerry.metadata.membership;

/// One problem in a health report.
///
/// @param automaticAction what the cluster does about it automatically
/// @param operatorAction what the operator should do; empty if nothing
public record HealthProblem(
    String subject, String description, String automaticAction, String operatorAction) {}
