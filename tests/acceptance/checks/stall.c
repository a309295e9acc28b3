/* A disk that does not answer, for the processes that preload this library. While the file that CARECORD_STALL names exists, it
 * holds the start of a path, and every fsync of a file below that path waits. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_stalled(int descriptor) {
    const char *name = getenv("CARECORD_STALL");
    int control = name ? open(name, O_RDONLY | O_CLOEXEC) : -1;
    if (control < 0) return 0;
    char prefix[PATH_MAX];
    ssize_t prefix_length = read(control, prefix, sizeof prefix);
    close(control);

    char link[64];
    char path[PATH_MAX];
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    ssize_t path_length = readlink(link, path, sizeof path);
    return prefix_length > 0 && path_length >= prefix_length && memcmp(path, prefix, prefix_length) == 0;
}

static int sync_when_possible(long call, int descriptor) {
    while (is_stalled(descriptor)) usleep(100000);
    return syscall(call, descriptor);
}

int fsync(int descriptor) { return sync_when_possible(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return sync_when_possible(SYS_fdatasync, descriptor); }
