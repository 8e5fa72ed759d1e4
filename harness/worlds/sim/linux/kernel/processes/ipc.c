// The keys, IDs and owners of System V objects. Their permissions are not enforced, like those of files.
#include "ipc.h"

#define PERMISSION_BITS 0777

long wall_seconds(void) {
  return read_clock(CLOCK_REALTIME) / SECOND;
}

IpcObject *find_ipc_object(const IpcTable *table, int id) {
  IpcObject *object = table->first;
  while (object != NULL && object->id != id) object = object->next;
  return object;
}

long find_ipc_key(const IpcTable *table, int key, int flags, IpcObject **found) {
  *found = NULL;
  if (key == IPC_PRIVATE) return 0;
  for (IpcObject *object = table->first; object != NULL; object = object->next) {
    if (object->permissions.key == key) *found = object;
  }
  if (*found == NULL) return flags & IPC_CREAT ? 0 : -ENOENT;
  return (flags & IPC_CREAT) && (flags & IPC_EXCL) ? -EEXIST : 0;
}

int add_ipc_object(IpcTable *table, IpcObject *object, int key, int flags) {
  unsigned uid = current->process->uid, gid = current->process->gid;
  *object = (IpcObject){
      .id = table->next_id++,
      .permissions = {.key = key, .uid = uid, .gid = gid, .cuid = uid, .cgid = gid, .mode = flags & PERMISSION_BITS},
      .changed_at = wall_seconds(),
      .next = table->first,
  };
  table->first = object;
  return object->id;
}

void set_ipc_permissions(IpcObject *object, const struct ipc64_perm *wanted) {
  object->permissions.uid = wanted->uid;
  object->permissions.gid = wanted->gid;
  object->permissions.mode = (object->permissions.mode & ~PERMISSION_BITS) | (wanted->mode & PERMISSION_BITS);
  object->changed_at = wall_seconds();
}
