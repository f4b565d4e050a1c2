package io.skerry.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.model.withdrawal.WithdrawalIndex;
import io.skerry.metadata.model.withdrawal.WithdrawalMark;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.proto.stored.WithdrawalIndexRow;
import io.skerry.proto.stored.WithdrawalMarkRow;
import io.skerry.proto.stored.WithdrawalPositionInfo;
import io.skerry.proto.stored.WithdrawalRow;
import io.skerry.proto.stored.WithdrawalSegmentInfo;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Converts the withdrawal log to and from protobuf.
public final class WithdrawalRows {
  private WithdrawalRows() {}

  public static byte[] encode(WithdrawalSegment segment) {
    return message(segment).toByteArray();
  }

  /// @throws CodecException if the bytes are not a segment
  public static WithdrawalSegment decode(byte[] bytes) {
    try {
      return segment(WithdrawalSegmentInfo.parseFrom(bytes));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new CodecException("withdrawals cannot be decoded: " + e.getMessage(), e);
    }
  }

  public static WithdrawalSegmentInfo message(WithdrawalSegment r) {
    return WithdrawalSegmentInfo.newBuilder()
        .setFrom(message(r.from()))
        .setTo(message(r.to()))
        .addAllEntries(r.entries().stream().map(WithdrawalRows::message).toList())
        .build();
  }

  public static WithdrawalPositionInfo message(WithdrawalPosition r) {
    return WithdrawalPositionInfo.newBuilder()
        .setTimeline(r.timeline())
        .setSequence(r.sequence())
        .build();
  }

  static MessageLite message(WithdrawalIndex r) {
    return WithdrawalIndexRow.newBuilder()
        .setKind(r.subject().kind().number())
        .addAllNames(r.subject().names())
        .setSequence(r.sequence())
        .build();
  }

  static MessageLite message(WithdrawalMark r) {
    return WithdrawalMarkRow.newBuilder()
        .setName(r.name())
        .setPosition(message(r.position()))
        .build();
  }

  public static WithdrawalRow message(Withdrawal r) {
    var row =
        WithdrawalRow.newBuilder()
            .setPosition(message(r.position()))
            .setStamp(r.stamp())
            .setImported(r.imported())
            .setKind(r.fact().subject().kind().number());
    for (Object component : components(r.fact())) {
      switch (component) {
        case Boolean flag -> row.addFlags(flag);
        case Number number -> row.addNumbers(number.longValue());
        default -> row.addTexts((String) component);
      }
    }
    return row.build();
  }

  private static List<?> components(AccessFact fact) {
    return switch (fact) {
      case AccessFact.ShareEnded it -> List.of(it.id());
      case AccessFact.CredentialEnded it ->
          List.of(it.id(), it.holder(), it.expiresAtMillis(), it.withDependents(), it.spared());
      case AccessFact.UserRevoked it -> List.of(it.user(), it.atMillis());
      case AccessFact.Account it -> List.of(it.isGroup(), it.name(), it.id(), it.exists());
      case AccessFact.Membership it -> List.of(it.user(), it.group(), it.member());
      case AccessFact.Impersonation it ->
          Stream.concat(
                  Stream.of(it.user()),
                  it.ranges().stream().flatMap(range -> Stream.of(range.first(), range.last())))
              .toList();
      case AccessFact.Grant it ->
          List.of(it.namespace(), it.name(), it.isGroup(), it.account(), it.role().number());
      case AccessFact.Links it -> List.of(it.namespace(), it.name(), it.allowed());
      case AccessFact.NodeRevoked it -> List.of(it.name(), it.atMillis());
      case AccessFact.ProviderClaims it ->
          Stream.concat(
                  Stream.of(it.user(), it.person(), it.standing().number()), it.values().stream())
              .toList();
      case AccessFact.ProviderRule it ->
          List.of(it.value(), it.role().number(), it.group(), it.mapped());
      case AccessFact.Provider it -> List.of(it.issuer(), it.claim(), it.admission());
      case AccessFact.KeyChange it -> List.of(it.command());
    };
  }

  /// @throws IllegalArgumentException if an entry is malformed
  public static WithdrawalSegment segment(WithdrawalSegmentInfo r) {
    return new WithdrawalSegment(
        position(r.getFrom()),
        position(r.getTo()),
        r.getEntriesList().stream().map(WithdrawalRows::withdrawal).toList());
  }

  public static WithdrawalPosition position(WithdrawalPositionInfo r) {
    return new WithdrawalPosition(r.getTimeline(), r.getSequence());
  }

  static WithdrawalIndex index(WithdrawalIndexRow r) {
    var kind = AccessFact.Kind.ofNumber(r.getKind());
    return new WithdrawalIndex(
        new AccessFact.Subject(kind, List.copyOf(r.getNamesList())), r.getSequence());
  }

  static WithdrawalMark mark(WithdrawalMarkRow r) {
    return new WithdrawalMark(r.getName(), position(r.getPosition()));
  }

  static Withdrawal withdrawal(WithdrawalRow r) {
    try {
      return new Withdrawal(position(r.getPosition()), r.getStamp(), r.getImported(), fact(r));
    } catch (IndexOutOfBoundsException | NoSuchElementException e) {
      throw new IllegalArgumentException("a withdrawal lacks a valid component", e);
    }
  }

  private static AccessFact fact(WithdrawalRow r) {
    return switch (AccessFact.Kind.ofNumber(r.getKind())) {
      case SHARE -> new AccessFact.ShareEnded(r.getNumbers(0));
      case CREDENTIAL ->
          new AccessFact.CredentialEnded(
              r.getTexts(0), r.getTexts(1), r.getNumbers(0), r.getFlags(0), r.getTexts(2));
      case USER_REVOCATION -> new AccessFact.UserRevoked(r.getTexts(0), r.getNumbers(0));
      case ACCOUNT ->
          new AccessFact.Account(
              r.getFlags(0), r.getTexts(0), (int) r.getNumbers(0), r.getFlags(1));
      case MEMBERSHIP -> new AccessFact.Membership(r.getTexts(0), r.getTexts(1), r.getFlags(0));
      case IMPERSONATION ->
          new AccessFact.Impersonation(
              r.getTexts(0),
              r.getNumbersList().stream()
                  .gather(Gatherers.windowFixed(2))
                  .map(pair -> new IdRange(pair.get(0).intValue(), pair.get(1).intValue()))
                  .toList());
      case GRANT ->
          new AccessFact.Grant(
              (int) r.getNumbers(0),
              r.getTexts(0),
              r.getFlags(0),
              r.getTexts(1),
              NamespaceRole.ofNumber((int) r.getNumbers(1)).orElseThrow());
      case LINKS -> new AccessFact.Links((int) r.getNumbers(0), r.getTexts(0), r.getFlags(0));
      case NODE_REVOCATION -> new AccessFact.NodeRevoked(r.getTexts(0), r.getNumbers(0));
      case PROVIDER_CLAIMS ->
          new AccessFact.ProviderClaims(
              r.getTexts(0),
              r.getTexts(1),
              ProviderAccount.Standing.ofNumber((int) r.getNumbers(0)),
              r.getTextsList().subList(2, r.getTextsCount()));
      case PROVIDER_RULE ->
          new AccessFact.ProviderRule(
              r.getTexts(0),
              Role.ofNumber((int) r.getNumbers(0)).orElseThrow(),
              r.getTexts(1),
              r.getFlags(0));
      case PROVIDER -> new AccessFact.Provider(r.getTexts(0), r.getTexts(1), r.getTexts(2));
      case KEY_CHANGE -> new AccessFact.KeyChange(r.getTexts(0));
    };
  }
}
