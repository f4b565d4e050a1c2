package io.skerry.metadata.backup;

import io.skerry.metadata.codec.CodecException;
import io.skerry.metadata.codec.WithdrawalRows;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.metadata.security.MasterKey;
import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreException;
import io.skerry.store.StoreKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads and writes the copy of the withdrawal log in an external store. Each object is a segment,
/// encrypted with a key of its own that the master key wraps. Methods block. Thread-safe.
final class StoredWithdrawals {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int LIST_PAGE_SIZE = 1_000;
  private static final String POSITION = "([0-9a-f]{16})-(\\d{1,18})";
  private static final Pattern KEY =
      Pattern.compile(StoreKeys.withdrawals() + POSITION + "-" + POSITION);

  private final ObjectStore store;

  /// The positions of a segment, which are the name of its object.
  record Span(WithdrawalPosition from, WithdrawalPosition to) {
    String key() {
      return String.format(
          Locale.ROOT,
          "%s%016x-%d-%016x-%d",
          StoreKeys.withdrawals(),
          from.timeline(),
          from.sequence(),
          to.timeline(),
          to.sequence());
    }

    long length() {
      return to.sequence() - from.sequence();
    }
  }

  StoredWithdrawals(ObjectStore store) {
    this.store = store;
  }

  /// Returns the segments, in the order of their ends. There are none if the store was removed.
  List<Span> list() throws StoreException {
    List<Span> spans = new ArrayList<>();
    List<ObjectSummary> page = List.of();
    do {
      String after = page.isEmpty() ? "" : page.getLast().key();
      page = store.list(StoreKeys.withdrawals(), after, LIST_PAGE_SIZE);
      page.stream()
          .map(object -> KEY.matcher(object.key()))
          .filter(Matcher::matches)
          .forEach(key -> spans.add(new Span(position(key, 1), position(key, 3))));
    } while (page.size() == LIST_PAGE_SIZE);
    spans.sort(Comparator.comparingLong(it -> it.to().sequence()));
    return store.stat(StoreKeys.MARKER).isPresent() ? spans : List.of();
  }

  private static WithdrawalPosition position(Matcher key, int group) {
    return new WithdrawalPosition(
        HexFormat.fromHexDigitsToLong(key.group(group)), Long.parseLong(key.group(group + 1)));
  }

  /// Returns empty if the segment is corrupt, or needs a master key that this server lacks.
  Optional<WithdrawalSegment> read(Span span, KeyStore masterKeys) throws StoreException {
    byte[] object = store.get(span.key());
    int start = object.length < Short.BYTES ? 0 : Short.BYTES + ByteBuffer.wrap(object).getChar();
    if (start == 0 || object.length < start + BackupCipher.TAG_BITS / Byte.SIZE) {
      return Optional.empty();
    }
    try {
      byte[] key = masterKeys.unwrap(Arrays.copyOfRange(object, Short.BYTES, start));
      byte[] encrypted = Arrays.copyOfRange(object, start, object.length);
      return Optional.of(WithdrawalRows.decode(cipher(key, span).decrypt(0, encrypted)));
    } catch (GeneralSecurityException | CodecException e) {
      return Optional.empty();
    }
  }

  Span write(WithdrawalSegment segment, MasterKey masterKey) throws StoreException {
    Span span = new Span(segment.from(), segment.to());
    byte[] key = KeyWrap.newKey(RANDOM);
    byte[] wrapped = masterKey.wrap(key);
    byte[] encrypted = cipher(key, span).encrypt(0, WithdrawalRows.encode(segment));
    byte[] object =
        ByteBuffer.allocate(Short.BYTES + wrapped.length + encrypted.length)
            .putChar((char) wrapped.length)
            .put(wrapped)
            .put(encrypted)
            .array();
    store.put(span.key(), object, object.length, /* overwrite= */ true);
    return span;
  }

  void delete(Span span) throws StoreException {
    store.delete(span.key());
  }

  private static BackupCipher cipher(byte[] key, Span span) {
    return new BackupCipher(key, span.key().getBytes(StandardCharsets.US_ASCII));
  }
}
