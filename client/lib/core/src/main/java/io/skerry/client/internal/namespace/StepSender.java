package io.skerry.client.internal.namespace;

import io.grpc.MethodDescriptor;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StepsReply;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Sends a list of mutations in order, hundreds per request.
record StepSender(MetadataCalls calls, String namespace) {
  private static final int MAX_STEPS = 256;

  /// Returns each step's failure, if it had one.
  ///
  /// @param subject the prefix of a step's error message
  /// @throws SkerryException if a request fails as a whole; earlier steps remain applied
  <S, Q> List<Optional<SkerryException>> send(
      List<S> steps,
      Function<S, String> subject,
      MethodDescriptor<Q, StepsReply> method,
      BiFunction<RequestId, List<S>, Q> request)
      throws SkerryException {
    List<Optional<SkerryException>> failures = new ArrayList<>();
    while (failures.size() < steps.size()) {
      List<S> part =
          steps.subList(failures.size(), Math.min(steps.size(), failures.size() + MAX_STEPS));
      StepsReply reply =
          calls.mutate(new RemotePath(namespace, List.of()), method, id -> request.apply(id, part));
      for (ErrorDetail result : reply.getResultsList()) {
        failures.add(
            result.getCode() == 0
                ? Optional.empty()
                : Optional.of(
                    new CallFailedException(
                            ErrorCode.ofNumber(result.getCode()),
                            result.getMessage(),
                            /* mayHaveRun= */ false)
                        .forPath(subject.apply(steps.get(failures.size())))));
      }
    }
    return failures;
  }
}
