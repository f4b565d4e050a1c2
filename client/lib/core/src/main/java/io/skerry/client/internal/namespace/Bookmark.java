package io.skerry.client.internal.namespace;

import io.skerry.client.ChangeFeed;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A position in a change feed, with the timelines that led to it (ADR 0025). The text of a plain
/// cursor is a bookmark without former timelines.
///
/// @param ends the position, and then the last event of each former timeline, newest first
record Bookmark(List<Cursor> ends) {

  private static final String TIMELINE = "([0-9a-f]{1,12})-(\\d{1,18})";
  private static final Pattern FIRST = Pattern.compile("([0-9a-f]{1,12})-(\\d{1,9})-" + TIMELINE);
  private static final Pattern FORMER = Pattern.compile(TIMELINE);

  /// The position after the event with this sequence number.
  record Cursor(long incarnation, int namespace, long timeline, long sequence) {

    String text() {
      return Long.toHexString(incarnation) + '-' + namespace + '-' + timelineText();
    }

    private String timelineText() {
      return Long.toHexString(timeline) + '-' + sequence;
    }

    Cursor at(long other) {
      return new Cursor(incarnation, namespace, timeline, other);
    }
  }

  /// @param timelines newest first; those that do not end before the cursor's began are omitted
  static Bookmark of(Cursor cursor, List<Cursor> timelines) {
    List<Cursor> ends = new ArrayList<>(List.of(cursor));
    timelines.stream()
        .filter(it -> it.timeline() != cursor.timeline() && it.sequence() < cursor.sequence())
        .forEach(ends::add);
    return new Bookmark(ends);
  }

  /// Parses the output of [#text] or [Cursor#text].
  static Bookmark parse(String text) throws SkerryException {
    List<Cursor> ends = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      Matcher fields = (ends.isEmpty() ? FIRST : FORMER).matcher(part);
      if (!fields.matches()) {
        throw new SkerryException(
            ErrorCode.INVALID_ARGUMENT, "", "\"" + text + "\" is not a valid change feed cursor");
      }
      int last = fields.groupCount();
      ends.add(
          new Cursor(
              ends.isEmpty() ? Long.parseLong(fields.group(1), 16) : ends.get(0).incarnation(),
              ends.isEmpty() ? Integer.parseInt(fields.group(2)) : ends.get(0).namespace(),
              Long.parseLong(fields.group(last - 1), 16),
              Long.parseLong(fields.group(last))));
    }
    return new Bookmark(ends);
  }

  Cursor cursor() {
    return ends.get(0);
  }

  String text() {
    StringBuilder text = new StringBuilder(cursor().text());
    ends.stream().skip(1).forEach(it -> text.append(',').append(it.timelineText()));
    return text.toString();
  }

  /// Returns the last position of this history that another one has too. Timeline IDs are random,
  /// so two histories are equal up to the earlier end of the newest timeline that they share.
  Optional<ChangeFeed.Divergence> divergence(Bookmark other) {
    for (Cursor own : ends) {
      for (Cursor theirs : other.ends) {
        if (own.timeline() == theirs.timeline() && own.namespace() == theirs.namespace()) {
          long sequence = Math.min(own.sequence(), theirs.sequence());
          return Optional.of(
              new ChangeFeed.Divergence(
                  own.timeline() + sequence,
                  sequence,
                  of(own.at(sequence), ends).text(),
                  other.cursor().sequence() > sequence));
        }
      }
    }
    return Optional.empty();
  }
}
