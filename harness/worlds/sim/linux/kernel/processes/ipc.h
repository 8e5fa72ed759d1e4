// What the shared memory and the semaphores of System V have in common. They last until the container ends.
#pragma once
#include "processes.h"
#include <linux/ipc.h>

typedef struct IpcObject {
  int id;
  struct ipc64_perm permissions;
  long changed_at;
  struct IpcObject *next;
} IpcObject;

typedef struct {
  IpcObject *first;
  int next_id;
} IpcTable;

IpcObject *find_ipc_object(const IpcTable *table, int id);
// Looks up a key as shmget and semget do. Without an error or an object, the caller must create one.
long find_ipc_key(const IpcTable *table, int key, int flags, IpcObject **found);
// Returns its ID.
int add_ipc_object(IpcTable *table, IpcObject *object, int key, int flags);
void set_ipc_permissions(IpcObject *object, const struct ipc64_perm *wanted);
long wall_seconds(void);
