package io.skerry.client.internal.write;

import io.skerry.client.error.SkerryException;

/// Sends the request that commits written data.
///
/// @param <D> identifies the data
/// @param <R> the response
@FunctionalInterface
public interface Committer<D, R> {
  R commit(D data) throws SkerryException;
}
