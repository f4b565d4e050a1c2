/// The values, events and errors that all kinds of synchronization share, and the loop that
/// schedules passes. The entry points are in `folder`, `replica` and `namespace`. Packages below
/// `internal` are not part of the API.
@NullMarked
package io.skerry.sync;

import org.jspecify.annotations.NullMarked;
