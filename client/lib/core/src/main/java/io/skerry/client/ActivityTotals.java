package io.skerry.client;

import java.time.Instant;

/// The numbers of changes that one user made with one credential.
///
/// @param edited includes replacements
/// @param renamed includes moves
public record ActivityTotals(
    ChangeAuthor author,
    long created,
    long edited,
    long renamed,
    long deleted,
    long permissions,
    Instant first,
    Instant last) {}
