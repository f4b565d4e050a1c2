package io.skerry.mirror.link;

import io.skerry.client.admin.MirrorLink;
import io.skerry.proto.types.MirrorConfig.Request;
import java.util.Optional;

/// Interprets the request in a link's row. While a request is pending, its result field holds its
/// argument, or what a failback has preserved so far.
public final class Requests {
  /// Marks a failback that the other side's administrator has yet to request.
  static final String AWAITING_PARTNER = "awaiting-partner";

  /// Marks a confirmation that undoes the mass deletion.
  public static final String RESTORE = "restore";

  private static final int MAX_RESULT_CHARS = 16_000;

  private Requests() {}

  public static Optional<Request> pending(MirrorLink row) {
    return row.request().filter(request -> request.state() == Request.State.PENDING);
  }

  public static Optional<Request> pending(MirrorLink row, Request.Kind kind) {
    return pending(row).filter(request -> request.kind() == kind);
  }

  /// Returns whether a switchover is pending, which always asks for the other side's promotion.
  static boolean handsOver(MirrorLink row) {
    return pending(row, Request.Kind.SWITCHOVER).isPresent();
  }

  public static boolean awaitsPartner(MirrorLink row) {
    return pending(row, Request.Kind.FAILBACK)
        .filter(it -> it.result().equals(AWAITING_PARTNER))
        .isPresent();
  }

  /// Returns whether a switchover or failback is pending.
  public static boolean changesRoles(MirrorLink row) {
    return handsOver(row) || pending(row, Request.Kind.FAILBACK).isPresent();
  }

  /// Returns the row with its pending request changed; the same row if it has none.
  public static MirrorLink with(MirrorLink row, Request.State state, String result) {
    String text = result.substring(0, Math.min(result.length(), MAX_RESULT_CHARS));
    return pending(row)
        .map(it -> row.withRequest(new Request(it.id(), it.kind(), state, text)))
        .orElse(row);
  }

  /// Returns the row with `request` changed; the same row if that is no longer pending.
  public static MirrorLink with(
      MirrorLink row, Request request, Request.State state, String result) {
    return pending(row).filter(it -> it.id().equals(request.id())).isPresent()
        ? with(row, state, result)
        : row;
  }
}
