/// The file API. Connect with [Skerry#connect], then use [FileSystem]. Calls block, are thread-safe
/// unless documented otherwise, and end within the configured timeout. All subpackages are public
/// API except `internal`, which may change in any release.
@NullMarked
package io.skerry.client;

import org.jspecify.annotations.NullMarked;
