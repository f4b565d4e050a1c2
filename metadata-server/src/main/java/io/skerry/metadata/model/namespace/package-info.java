/// Rows of namespaces, with their policies, roles, shares and directory quotas.
@NullMarked
package io.skerry.metadata.model.namespace;

import org.jspecify.annotations.NullMarked;
