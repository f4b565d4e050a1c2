package io.skerry.client.internal.session;

import io.grpc.MethodDescriptor;
import io.skerry.proto.rpc.RequestId;
import io.skerry.transport.security.Impersonation;
import java.util.Optional;
import java.util.function.Function;

/// A change that is to be made exactly once.
///
/// @param request makes the message for a request number
/// @param impersonation whom it is made for; empty: the client itself
public record Mutation<Q, R>(
    String scope,
    MethodDescriptor<Q, R> method,
    Function<RequestId, Q> request,
    Optional<Impersonation> impersonation) {}
