/// Path resolution: request targets, symbolic links, search permission and access through open
/// handles.
@NullMarked
package io.skerry.metadata.rules.path;

import org.jspecify.annotations.NullMarked;
