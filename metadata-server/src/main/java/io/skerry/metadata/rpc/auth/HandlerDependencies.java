package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.InlineRecovery;
import io.skerry.metadata.security.KeyRing;
import io.skerry.store.StoreRegistry;

/// The server components that all RPC handlers share.
public record HandlerDependencies(
    RequestResolver resolver,
    GroupCalls calls,
    Mutations mutations,
    KeyRing keys,
    CapabilityIssuer capabilities,
    InlineRecovery inline,
    StoreRegistry stores) {}
