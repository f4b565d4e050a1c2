/// Background scrubbing: periodically verifies every chunk and tracks corrupt replicas until they
/// are replaced. Repair decisions are made by the metadata service. Start with {@link
/// io.skerry.storage.scrub.Scrubber}.
@NullMarked
package io.skerry.storage.scrub;

import org.jspecify.annotations.NullMarked;
