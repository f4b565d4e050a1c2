/// Metadata operations on paths: listings, attributes, trash and change feeds. [MetadataCalls]
/// sends them through the cache and the session.
@NullMarked
package io.skerry.client.internal.namespace;

import org.jspecify.annotations.NullMarked;
