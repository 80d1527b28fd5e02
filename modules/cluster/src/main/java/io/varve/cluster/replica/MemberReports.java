package io.varve.cluster.replica;

/** What the members of the cluster have reported about themselves. No method blocks. */
public interface MemberReports {
  /** Whether all members respond, and have the same retention settings. */
  boolean membersAgreeOnRetention();

  /** Whether all members respond, and read this version of the on-disk format. */
  boolean allMembersRead(int format);

  /** Throws {@code STORE_UNAVAILABLE} if a member that responds cannot read this version. */
  void requireReadable(int format);
}
