/// The table of namespace settings, shared by the metadata server, the library and the front ends.
@NullMarked
package io.skerry.proto.settings;

import org.jspecify.annotations.NullMarked;
