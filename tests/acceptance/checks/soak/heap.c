/* Reports how much of its heap a Carecord process uses, for the check `soak`. It is preloaded.
 *
 * Resident memory also has what the allocator keeps for later, which changes by megabytes and would hide a slow leak. The check
 * asks for the exact figure by creating the file $SOAK_HEAPS/PID. A server build has its own allocator, which this does not see.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PAUSE_MS 250

static void *report(void *directory) {
    char path[4096];
    snprintf(path, sizeof path, "%s/%d", (const char *)directory, getpid());
    for (;;) {
        /* clock.c leaves this wait alone, so the figure is not taken just when a skip has woken every timer. */
        poll(NULL, 0, PAUSE_MS);
        int file = open(path, O_WRONLY | O_CLOEXEC);
        if (file < 0) continue;
        struct mallinfo2 heap = mallinfo2();
        dprintf(file, "%20zu", (heap.uordblks + heap.hblkhd) / 1024);
        close(file);
    }
    return NULL;
}

__attribute__((constructor)) static void start(void) {
    if (strncmp(program_invocation_short_name, "carecord", strlen("carecord"))) return;
    pthread_t thread;
    pthread_create(&thread, NULL, report, getenv("SOAK_HEAPS"));
}
