// Gives a process a faulty disk or a memory leak, when it is loaded with LD_PRELOAD.
//
// The file that $FAULT names is empty, or has an action and a pattern. The pattern is matched, as by a shell, against
// "CALL:THREAD:PATH" of each sync and each positioned read, for example "sync:rocksdb:low:/data/db/000012.sst".
//   delay PATTERN   the call takes 1.5 s longer
//   hang PATTERN    the call waits until the file changes
//   fail PATTERN    the call fails with EIO
//   leak MEGABYTES  from its next such call on, the process keeps this much more memory
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static void leak(size_t bytes) {
  static atomic_flag busy;
  static void *kept;
  static size_t kept_bytes;
  if (atomic_flag_test_and_set(&busy)) return;
  if (bytes != kept_bytes) {
    if (kept_bytes) munmap(kept, kept_bytes);
    if (bytes) kept = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
    kept_bytes = bytes;
  }
  atomic_flag_clear(&busy);
}

// Returns whether the call fails.
static int fails(const char *call, int fd) {
  for (;; usleep(200000)) {
    char fault[256] = "", thread[16] = "", link[32], path[256] = "", subject[320];
    int file = open(getenv("FAULT"), O_RDONLY);
    ssize_t length = read(file, fault, sizeof fault - 1);
    close(file);
    leak(strncmp(fault, "leak ", 5) ? 0 : (size_t) atol(fault + 5) << 20);
    char *pattern = length > 0 ? strchr(fault, ' ') : NULL;
    if (!pattern) return 0;
    prctl(PR_GET_NAME, thread);
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (readlink(link, path, sizeof path - 1) < 0) return 0;
    snprintf(subject, sizeof subject, "%s:%s:%s", call, thread, path);
    if (fnmatch(pattern + 1, subject, 0)) return 0;
    if (fault[0] == 'd') usleep(1500000);
    if (fault[0] == 'f') errno = EIO;
    if (fault[0] != 'h') return fault[0] == 'f';
  }
}

int fsync(int fd) { return fails("sync", fd) ? -1 : syscall(SYS_fsync, fd); }
int fdatasync(int fd) { return fails("sync", fd) ? -1 : syscall(SYS_fdatasync, fd); }
ssize_t pread(int fd, void *to, size_t bytes, off_t at) { return fails("read", fd) ? -1 : syscall(SYS_pread64, fd, to, bytes, at); }
ssize_t pread64(int fd, void *to, size_t bytes, off64_t at) { return pread(fd, to, bytes, at); }
